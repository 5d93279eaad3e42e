import { parseWithBigints } from "../../../../api/codec/json.ts";
import { asRecord, type Json } from "../../../../api/json_value.ts";
import { errorFromBody } from "../../../../api/status.ts";
import type { KubectlSession } from "./session.ts";

/** Yields the object of each change until Ctrl-C. The typed client's watch cannot ask for tables. */
export async function* watchObjects(
  { context: { subject, signal }, identityHeaders }: KubectlSession,
  path: string,
  accept: string,
): AsyncGenerator<Json> {
  const response = await subject.transport(path, {
    method: "GET",
    headers: { accept, ...identityHeaders },
    signal,
    stream: true,
  });
  if (!response.ok || response.body === null) {
    throw errorFromBody(
      response.status,
      await response.json().catch(() => null),
    );
  }
  const reader = response.body.getReader();
  const cancel = () => void reader.cancel().catch(() => {});
  const decoder = new TextDecoder();
  signal.addEventListener("abort", cancel);
  try {
    for (let rest = ""; !signal.aborted;) {
      // kubectl ends without an error when it loses the connection of a watch.
      const chunk = (await reader.read().catch(() => null))?.value;
      if (chunk === undefined) return;
      const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      for (const { type, object } of lines.filter(Boolean).map((line) => asRecord(parseWithBigints(line)))) {
        if (type === "ERROR") throw errorFromBody(500, object);
        yield asRecord(object);
      }
    }
  } finally {
    signal.removeEventListener("abort", cancel);
    cancel();
  }
}
