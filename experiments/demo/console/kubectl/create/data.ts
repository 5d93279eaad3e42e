/** Creates ConfigMaps and Secrets from literals and files. */
import { configMapKeyProblems } from "../../../../../api/names.ts";
import { configMaps, secrets } from "../../../../../api/resources.ts";
import { encodeBase64 } from "../../../../../base/base64.ts";
import { fromUtf8, utf8 } from "../../../../../base/bytes.ts";
import { needsInstalledVersion } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import { readPath } from "../files.ts";
import type { KubectlSession } from "../session.ts";
import { splitPair, unlessEmpty } from "../values.ts";
import { generatorCommand } from "./generator.ts";

const sourceFlags = {
  fromLiteral: { value: "<key=value>" },
  fromFile: { value: "[key=]<path>" },
  fromEnvFile: { value: "<file>" },
};

type Entry = readonly [key: string, value: Uint8Array];

export const createConfigMap = generatorCommand({
  summary: "store settings for pods",
  examples: ["create configmap settings --from-literal=colour=blue"],
  flags: sourceFlags,
  info: configMaps,
  failure: "failed to create configmap: ",
  async generate(session, name) {
    const data = await dataOf(readSources(session, ["fromFile", "fromLiteral", "fromEnvFile"]), {
      invalid: (key) => `"${key}" is not a valid key name for a ConfigMap: `,
      repeated: (key) =>
        `cannot add key "${key}", another key by that name already exists in Data for ConfigMap "${name}"`,
    });
    const texts = [...data].flatMap(([key, bytes]) => textOf(bytes) === null ? [] : [[key, textOf(bytes)]]);
    return {
      data: unlessEmpty(Object.fromEntries(texts)),
      binaryData: inBase64([...data].filter(([, bytes]) => textOf(bytes) === null)),
    };
  },
});

export const createSecret = generatorCommand({
  summary: "store passwords and keys for pods",
  examples: ["create secret generic login --from-literal=password=example"],
  flags: { ...sourceFlags, type: { value: "<type>" } },
  info: secrets,
  failure: "failed to create secret ",
  async generate(session) {
    const data = await dataOf(readSources(session, ["fromLiteral", "fromFile", "fromEnvFile"]), {
      invalid: (key) => `"${key}" is not valid key name for a Secret `,
      repeated: (key) => `cannot add key ${key}, another key by that name already exists`,
    });
    return { data: inBase64([...data]), type: session.given.text("type") || undefined };
  },
});

export const createRegistrySecret = generatorCommand({
  summary: "store the login for a registry",
  examples: ["create secret docker-registry pull --docker-username=robot --docker-password=example"],
  flags: {
    dockerServer: { value: "<address>" },
    dockerUsername: { value: "<name>" },
    dockerPassword: { value: "<password>" },
    dockerEmail: { value: "<address>" },
  },
  info: secrets,
  failure: "failed to create secret ",
  generate({ given }) {
    const [server = "https://index.docker.io/v1/", username, password, email] = [
      "Server",
      "Username",
      "Password",
      "Email",
    ].map((name) => given.text(`docker${name}`));
    if (!server || !username || !password) {
      throw kubectlError(
        "either --from-file or the combination of --docker-username, --docker-password and --docker-server is required",
      );
    }
    const login = {
      username,
      password,
      email: email || undefined,
      auth: encodeBase64(utf8(`${username}:${password}`)),
    };
    const config = JSON.stringify({ auths: { [server]: login } });
    return { type: "kubernetes.io/dockerconfigjson", data: inBase64([[".dockerconfigjson", utf8(config)]]) };
  },
});

/** Returns null for bytes that are not UTF-8. A byte order mark is kept. */
function textOf(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

function inBase64(entries: readonly Entry[]): Record<string, string> | undefined {
  return unlessEmpty(Object.fromEntries(entries.map(([key, bytes]) => [key, encodeBase64(bytes)])));
}

async function dataOf(
  entries: AsyncIterable<Entry>,
  messages: Record<"invalid" | "repeated", (key: string) => string>,
): Promise<Map<string, Uint8Array>> {
  const data = new Map<string, Uint8Array>();
  for await (const [key, value] of entries) {
    const problems = configMapKeyProblems(key);
    if (problems.length > 0) throw kubectlError(messages.invalid(key) + problems.join(","));
    if (data.has(key)) throw kubectlError(messages.repeated(key));
    data.set(key, value);
  }
  return data;
}

/** @param order decides which of several mistakes is reported */
async function* readSources(
  session: KubectlSession,
  order: readonly (keyof typeof sourceFlags)[],
): AsyncGenerator<Entry> {
  const { given } = session;
  if (given.text("fromEnvFile") && (given.text("fromFile") || given.text("fromLiteral"))) {
    throw kubectlError("from-env-file cannot be combined with from-file or from-literal");
  }
  for (const flag of order) {
    for (const source of flag === "fromLiteral" ? given.all(flag) : given.list(flag)) {
      const entries = flag === "fromLiteral" ? [literalEntry(source)] : await fileEntries(session, source);
      yield* flag === "fromEnvFile" ? entries.flatMap(([, bytes]) => variablesOf(fromUtf8(bytes))) : entries;
    }
  }
}

function literalEntry(source: string): Entry {
  const [key, value] = splitPair(source);
  if (key === "" || value === undefined) throw kubectlError(`invalid literal source ${source}, expected key=value`);
  return [key, utf8(value)];
}

async function fileEntries(session: KubectlSession, source: string): Promise<Entry[]> {
  const [key, path = source] = splitPair(source);
  if (key === "") throw kubectlError(`key name for file path ${path} missing`);
  if (path === "") throw kubectlError(`file path for key name ${key} missing`);
  const files = await readPath(session, path);
  if (files === null) throw kubectlError(`error reading ${path}: no such file or directory`);
  if (path !== source && !files.has(path)) throw kubectlError("cannot give a key name for a directory path");
  return [...files].map(([file, bytes]) => [path === source ? file.replace(/^.*\//, "") : key, bytes]);
}

function variablesOf(text: string): Entry[] {
  return text.split(/\r?\n/).map((line) => line.trimStart()).filter((line) => /^[^#]/.test(line)).map((line) => {
    const [key, value] = splitPair(line);
    if (value === undefined) throw needsInstalledVersion(`Taking ${key} from the environment`);
    return [key, utf8(value)];
  });
}
