import { fromUtf8, utf8 } from "../../base/bytes.ts";
import {
  ImageError,
  type ImageErrorKind,
  type ImageStore,
  type PullProgress,
  type RegistryCredentials,
  type StoredImage,
} from "../../containers/mod.ts";
import type { Frames, Listener } from "../../platform/mod.ts";

/**
 * Kubelets of a rootless cluster reach no registry. Somebody outside pulls for them, into the store that both see, with
 * this user's proxies and credentials; and no pod gets a way out by it. One pull, one connection: closing it calls it off.
 */

interface Question {
  readonly name: string;
  readonly credentials: readonly RegistryCredentials[];
}

type Answer =
  | { readonly kind: "progress"; readonly progress: PullProgress }
  | { readonly kind: "image"; readonly image: StoredImage }
  | { readonly kind: "error"; readonly error: ImageErrorKind; readonly message: string };

/** @param address a unix socket: whoever may open it is this user */
export function servePulls(address: string, store: Pick<ImageStore, "pull">, frames: Frames): Promise<Listener> {
  return frames.listen(address, {}, (connection) => {
    const calledOff = new AbortController();
    const send = (answer: Answer) => connection.send(utf8(JSON.stringify(answer)));
    connection.onClose = () => calledOff.abort(new DOMException("Nobody waits for the image", "AbortError"));
    connection.onFrame = (frame) => {
      const { name, credentials } = JSON.parse(fromUtf8(frame)) as Question; // both ends are one program
      const onProgress = (progress: PullProgress) => send({ kind: "progress", progress });
      store.pull(name, { credentials, onProgress, signal: calledOff.signal }).then(
        (image) => send({ kind: "image", image }),
        (error: unknown) =>
          send({
            kind: "error",
            error: error instanceof ImageError ? error.kind : "failed",
            message: error instanceof Error ? error.message : String(error),
          }),
      ).finally(() => connection.close());
    };
  });
}

/** The same images, pulled by whoever answers at `address`. */
export function withRemotePulls(store: ImageStore, address: string, frames: Frames): ImageStore {
  return {
    ...store,
    async pull(name, { credentials = [], signal, onProgress } = {}) {
      signal?.throwIfAborted();
      const connection = await frames.dial(address, signal === undefined ? {} : { signal }).catch((cause) => {
        const message = "nobody pulls images for this cluster any more: deno task cluster start brings that back";
        throw new ImageError("unreachable", message, { cause });
      });
      const close = () => connection.close();
      signal?.addEventListener("abort", close, { once: true });
      try {
        return await new Promise<StoredImage>((resolve, reject) => {
          connection.onClose = () => reject(new ImageError("unreachable", `the pull of ${name} was interrupted`));
          connection.onFrame = (frame) => {
            const answer = JSON.parse(fromUtf8(frame)) as Answer;
            if (answer.kind === "progress") onProgress?.(answer.progress);
            else if (answer.kind === "image") resolve(answer.image);
            else reject(new ImageError(answer.error, answer.message));
          };
          connection.send(utf8(JSON.stringify({ name, credentials } satisfies Question)));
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
