import { decodeBase64 } from "../base/base64.ts";
import type { Secret, SecretReference } from "../api/gen/types.ts";
import { secrets } from "../api/resources.ts";
import { emptyBytes, fromUtf8 } from "../base/bytes.ts";
import type { RestClient } from "./types.ts";

/** Reads a Secret's entries as text. Returns an empty list if there is no reference. */
export async function readSecret(
  client: RestClient,
  reference: SecretReference | undefined,
): Promise<{ key: string; value: string }[]> {
  if (!reference?.name) return [];
  const { data = {} } = await client.get<Secret>(secrets, reference.name, reference.namespace);
  return Object.entries(data).map(([key, text]) => ({ key, value: fromUtf8(decodeBase64(text) ?? emptyBytes) }));
}
