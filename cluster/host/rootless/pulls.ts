import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import {
  ImageError,
  type ImageErrorKind,
  type ImageStore,
  type PullProgress,
  type RegistryCredentials,
  type StoredImage,
} from "../../../containers/mod.ts";
import type { FrameTransport, Listener } from "../../../platform/mod.ts";
import { forInstalledUser } from "../../system/mod.ts";

/**
 * The kubelets of a rootless cluster cannot reach registries. The port forwarder pulls for them into the shared image
 * store, with the user's proxies and credentials; pods gain no egress by this. Each pull has its own connection, and
 * closing it cancels the pull.
 */

interface PullRequest {
  readonly name: string;
  readonly credentials: readonly RegistryCredentials[];
}

type PullResponse =
  | { readonly kind: "progress"; readonly progress: PullProgress }
  | { readonly kind: "image"; readonly image: StoredImage }
  | { readonly kind: "error"; readonly error: ImageErrorKind; readonly message: string };

/** Serves image pulls. @param address a Unix socket that only this user can open */
export function servePulls(
  address: string,
  store: Pick<ImageStore, "pull">,
  frames: FrameTransport,
): Promise<Listener> {
  return frames.listen(address, {}, (connection) => {
    const cancellation = new AbortController();
    const send = (answer: PullResponse) => connection.send(utf8(JSON.stringify(answer)));
    connection.onClose = () => cancellation.abort(new DOMException("Nobody waits for the image", "AbortError"));
    connection.onFrame = (frame) => {
      const { name, credentials } = JSON.parse(fromUtf8(frame)) as PullRequest; // The client is this same program.
      const onProgress = (progress: PullProgress) => send({ kind: "progress", progress });
      store.pull(name, { credentials, onProgress, signal: cancellation.signal }).then(
        (image) => send({ kind: "image", image }),
        (error: unknown) =>
          send({
            kind: "error",
            error: error instanceof ImageError ? error.kind : "failed",
            message: errorMessage(error),
          }),
      ).finally(() => connection.close());
    };
  });
}

/** Returns the same store, but with pulls delegated to the server at `address`. */
export function withRemotePulls(store: ImageStore, address: string, frames: FrameTransport): ImageStore {
  return {
    ...store,
    async pull(name, { credentials = [], signal, onProgress } = {}) {
      signal?.throwIfAborted();
      const connection = await frames.dial(address, signal === undefined ? {} : { signal }).catch((cause) => {
        const message =
          "the cluster's port forwarder, which pulls its images, is not running: deno task cluster start restarts it";
        throw new ImageError("unreachable", forInstalledUser(message), { cause });
      });
      const close = () => connection.close();
      signal?.addEventListener("abort", close, { once: true });
      try {
        return await new Promise<StoredImage>((resolve, reject) => {
          connection.onClose = () => reject(new ImageError("unreachable", `the pull of ${name} was interrupted`));
          connection.onFrame = (frame) => {
            const answer = JSON.parse(fromUtf8(frame)) as PullResponse;
            if (answer.kind === "progress") onProgress?.(answer.progress);
            else if (answer.kind === "image") resolve(answer.image);
            else reject(new ImageError(answer.error, answer.message));
          };
          connection.send(utf8(JSON.stringify({ name, credentials } satisfies PullRequest)));
        });
      } catch (error) {
        signal?.throwIfAborted();
        throw error;
      } finally {
        signal?.removeEventListener("abort", close);
        connection.close();
      }
    },
  };
}
