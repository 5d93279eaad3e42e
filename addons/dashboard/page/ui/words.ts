import type { Translated } from "../../lesson_types.ts";
import { chinese } from "./chinese.ts";
import { readPreference } from "./preference_store.ts";

/** The English text is the lookup key, so a phrase without a translation is a compile error. */
export type Phrase = keyof typeof chinese;

export const language = (readPreference("language") ?? navigator.language).startsWith("zh") ? "zh-CN" : "en";

const numbers = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });

/** Translates a phrase into the user's language and fills in its `{0}`, `{1}` placeholders. */
export function t(phrase: Phrase, ...values: readonly (string | number)[]): string {
  return (language === "en" ? phrase : chinese[phrase]).replace(/\{(\d)\}/g, (_, i) => {
    const value = values[Number(i)] ?? "";
    return typeof value === "number" ? count(value) : value;
  });
}

export function inOwnLanguage({ en, zh }: Translated): string {
  return language === "en" ? en : zh;
}

export function count(value: number): string {
  return numbers.format(value);
}

export function percent(part: number, whole: number): string {
  return whole > 0 ? `${count(100 * part / whole)}%` : "–";
}

export function age(timestamp: string | null | undefined): string {
  if (!timestamp) return "";
  const seconds = Math.max(0, (Date.now() - Date.parse(timestamp)) / 1000);
  const units = [["{0}d", 86_400], ["{0}h", 3_600], ["{0}m", 60]] as const;
  const [phrase, length] = units.find(([, length]) => seconds >= 2 * length) ?? ["{0}s", 1];
  return t(phrase, Math.floor(seconds / length));
}

/** Compares strings in natural order, so that `web-2` sorts before `web-10`. */
export const compareNatural = new Intl.Collator("en", { numeric: true }).compare;
