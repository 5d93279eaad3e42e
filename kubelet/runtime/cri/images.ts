import { type ImageInfo, type RegistryCredentials, RuntimeError } from "../types.ts";
import { type CriClient, isNotFound, toRuntimeError } from "./client.ts";
import { criPullMs } from "./limits.ts";
import type { CriMessage } from "./messages.ts";

export async function imageStatus(client: CriClient, image: string): Promise<ImageInfo | null> {
  const { image: found } = await client.call("ImageStatus", { image: { image } });
  return found === undefined ? null : imageInfo(found);
}

export async function listImages(client: CriClient): Promise<ImageInfo[]> {
  return (await client.call("ListImages", {})).images.map(imageInfo);
}

export async function removeImage(client: CriClient, id: string): Promise<void> {
  try {
    await client.call("RemoveImage", { image: { image: id } });
  } catch (error) {
    if (!isNotFound(error)) throw toRuntimeError(error);
  }
}

/** Pulls an image, trying each credential in turn and then anonymous access. */
export async function pullImage(
  client: CriClient,
  image: string,
  credentials: readonly RegistryCredentials[],
): Promise<ImageInfo> {
  const tries = [...credentials.map((each) => ({ auth: authOf(each) })), {}];
  let failure: unknown;
  for (const auth of tries) {
    try {
      const { image_ref: reference } = await client.call("PullImage", { image: { image }, ...auth }, criPullMs);
      const found = await imageStatus(client, reference === "" ? image : reference);
      if (found !== null) return found;
      failure = new RuntimeError("imagePull", `${image} was pulled, but the runtime does not list it`);
    } catch (error) {
      failure ??= toRuntimeError(error, /invalid reference format/i.test(String(error)) ? "invalidImage" : "imagePull");
    }
  }
  throw failure;
}

function authOf({ username, password, identityToken = "" }: RegistryCredentials) {
  return identityToken === "" ? { username, password } : { identity_token: identityToken };
}

function imageInfo({ id, size, repo_tags, repo_digests, uid, username }: CriMessage<"Image">): ImageInfo {
  return {
    id,
    sizeBytes: Number(size),
    names: [...repo_tags, ...repo_digests],
    user: uid === undefined ? username : String(uid.value),
  };
}
