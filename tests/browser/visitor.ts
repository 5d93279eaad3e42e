import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import axe from "axe-core";
import type { Browser, Locator, Page } from "playwright-core";
import { given } from "./browser.ts";

/** Stories are named after the behaviour that they show. They are played in order, and build on each other. */
export type Stories = Readonly<Record<string, (admin: Visitor) => Promise<void>>>;

type Role = Parameters<Page["getByRole"]>[0];

const patienceMs = Number(Deno.env.get("PATIENCE_MS") ?? 90_000);

/** Markup that would leave an element and a dialog, were it not shown as text. */
export const markup = "<img id=injected src=x onerror=alert(1)>";

/** @param words separated by blanks @param more taken as they are */
export function kubectl(words: string, ...more: string[]): string {
  return execFileSync(given("KUBECTL"), [...words.split(" "), ...more], { encoding: "utf8" }).trim();
}

/** Somebody with a browser of their own, who finds things as a screen reader does: by role and name. */
export class Visitor implements AsyncDisposable {
  readonly #troubles: string[] = [];

  private constructor(readonly browser: Browser, readonly page: Page) {}

  static async at(link: string, browser: Browser): Promise<Visitor> {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: "en-US" });
    const visitor = new Visitor(browser, page);
    const troubles = visitor.#troubles;
    page.setDefaultTimeout(patienceMs);
    page.on("pageerror", (error) => troubles.push(error.stack ?? error.message));
    page.on("console", (line) => /Content.Security.Policy/.test(line.text()) && troubles.push(line.text()));
    page.on("request", (sent) => sent.url().startsWith(new URL("/", link).href) || troubles.push(sent.url()));
    await page.goto(link);
    return visitor;
  }

  stranger(link = given("LINK")): Promise<Visitor> {
    return Visitor.at(new URL(link).origin, this.browser);
  }

  async signIn(token: string): Promise<void> {
    await this.page.getByLabel("Token").fill(token);
    await this.click("Sign in");
  }

  find(role: Role, name: string | RegExp): Locator {
    return this.page.getByRole(role, { name, exact: true }).first();
  }

  click(name: string | RegExp, role: Role = "button"): Promise<void> {
    return this.find(role, name).click();
  }

  async confirm(name: string): Promise<void> {
    const dialog = this.page.getByRole("dialog");
    await dialog.getByRole("button", { name, exact: true }).click();
    await dialog.waitFor({ state: "detached" });
  }

  sees(text: string | RegExp, within: Locator | Page = this.page): Promise<void> {
    return within.getByText(text).filter({ visible: true }).first().waitFor();
  }

  async go(route: string): Promise<void> {
    await this.page.evaluate((route) => location.hash = `#/${route}`, route);
  }

  async append(line: string, text: string): Promise<void> {
    await this.page.locator(".cm-line", { hasText: line }).last().click();
    await this.page.keyboard.press("End");
    await this.page.keyboard.insertText(text);
  }

  /** The status of a request that the page would not offer. */
  async tries(method: string, path: string, body?: object): Promise<number> {
    const headers = { "x-sauropod-session": await this.page.evaluate(() => localStorage.getItem("session") ?? "") };
    const response = await fetch(new URL(path, this.page.url()), { method, headers, body: JSON.stringify(body) });
    await response.body?.cancel();
    return response.status;
  }

  /** Checks that the page keeps WCAG 2.1 AA as far as axe can tell, fits the window, and shows markup as text. */
  async audit(): Promise<void> {
    await this.page.evaluate(axe.source);
    const { violations } = await this.page.evaluate<axe.AxeResults>(
      'axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"], resultTypes: ["violations"], preload: false })',
    );
    assert.deepEqual(violations.map(({ id, nodes: [first] }) => `${id}: ${first?.html} ${first?.failureSummary}`), []);
    assert.ok(await this.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "the page fits");
    assert.equal(await this.page.locator("#injected").count(), 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.page.close();
    assert.deepEqual(this.#troubles, [], "uncaught errors, breaches of the policy, requests to others");
  }
}
