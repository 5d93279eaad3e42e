import { render } from "preact";
import type { Identity } from "../types.ts";
import { codeOf, fetchJson, messageOf, session } from "./data/api.ts";
import { Shell } from "./shell/shell.tsx";
import { SignIn, signIn, signOut } from "./shell/sign_in.tsx";
import { applyPreferences } from "./ui/preferences.tsx";

applyPreferences();

function keyInAddress(): string | undefined {
  return /^#key=(.*)/.exec(location.hash)?.[1];
}

// Pasting a sign-in link into an open tab changes only the fragment, so force a reload.
addEventListener("hashchange", () => keyInAddress() === undefined || location.reload());

const key = keyInAddress();
try {
  if (key !== undefined) history.replaceState(null, "", "#/");
  session.id = localStorage.getItem("session") ?? "";
  const identity = await (key === undefined ? fetchJson<Identity>("session") : signIn({ key }));
  session.onEnded = signOut;
  render(<Shell identity={identity} />, document.body);
} catch (error) {
  render(<SignIn problem={key === undefined && codeOf(error) === 401 ? "" : messageOf(error)} />, document.body);
}
