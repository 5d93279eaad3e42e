import type { Identity } from "../../types.ts";
import { fetchJson, session } from "../data/api.ts";
import { useAction } from "../data/hooks.ts";
import { Form, Problem } from "../ui/parts.tsx";
import { Preferences } from "../ui/preferences.tsx";
import { t } from "../ui/words.ts";

/** Opens a session. The ID goes in localStorage because browsers send cookies to every port of 127.0.0.1. */
export async function signIn(body: { key: string } | { token: string }): Promise<Identity> {
  const { id, identity } = await fetchJson<{ id: string; identity: Identity }>("session", { body });
  localStorage.setItem("session", session.id = id);
  sessionStorage.clear();
  return identity;
}

export async function signOut(): Promise<void> {
  session.onEnded = () => {};
  await fetchJson("session", { method: "DELETE" }).catch(() => {});
  // Another tab may have stored a new session.
  if (localStorage.getItem("session") === session.id) localStorage.removeItem("session");
  location.reload();
}

export function SignIn({ problem }: { problem: string }) {
  const { run, isBusy, error } = useAction();
  async function submit(form: FormData): Promise<void> {
    await signIn({ token: String(form.get("token")).trim().replace(/^Bearer /, "") });
    location.reload();
  }
  return (
    <main class="sign-in card">
      <div class="row">
        <img src="icon.svg" alt="" width="40" />
        <h1 class="grows">Sauropod</h1>
        <Preferences />
      </div>
      <Form onSubmit={(form) => run(() => submit(form))}>
        <label class="field">
          {t("Token")}
          <input name="token" type="password" autocomplete="off" required autofocus />
        </label>
        <Problem text={error || problem} />
        <button type="submit" class="primary" disabled={isBusy}>{t("Sign in")}</button>
      </Form>
      <dl>
        <dt>{t("A ServiceAccount's token")}</dt>
        <dd>
          <code>kubectl create token NAME</code>
        </dd>
        <dt>{t("A link that signs in your kubeconfig's user")}</dt>
        <dd>
          <code>sauropod dashboard</code>
        </dd>
      </dl>
    </main>
  );
}
