import { CredentialPluginError, KubeconfigError, openContext } from "../client/config/mod.ts";
import { failedError, readUserFileIfPresent, usageError } from "../cluster/system/mod.ts";
import type { Clock } from "../platform/mod.ts";
import { kubeconfigHost } from "../platform/node/mod.ts";

/** Opens a context of the user's kubeconfig. Errors, including those of `credentials`, become CliErrors. */
export async function openUserContext(
  paths: readonly string[],
  wanted: string | undefined,
  clock: Clock,
): ReturnType<typeof openContext> {
  const host = { ...kubeconfigHost, readFile: readUserFileIfPresent, now: () => clock.now() };
  const context = await openContext(host, paths, wanted).catch(throwCliError);
  return { ...context, credentials: () => context.credentials().catch(throwCliError) };
}

export function throwCliError(error: unknown): never {
  if (error instanceof CredentialPluginError) throw failedError(error.message);
  if (!(error instanceof KubeconfigError)) throw error;
  throw usageError(error.message, { hint: error.hint });
}
