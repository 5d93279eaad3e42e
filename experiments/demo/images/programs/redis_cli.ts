/** A model of redis-cli, for commands in its arguments or on its standard input. */
import { utf8 } from "../../../../base/bytes.ts";
import type { Process } from "../../shell/types.ts";
import { NotModelled } from "../not_modelled.ts";
import { lookUp, requireModelled } from "./http.ts";
import { Options } from "./options.ts";
import { RedisDatabase, type Reply } from "./redis_database.ts";
import { fail, type NetworkAccess } from "./system.ts";
import { connectErrors } from "./wget.ts";

export async function redisCli(process: Process, access: NetworkAccess): Promise<number> {
  const options = new Options(process, "h= p= a= raw no-raw no-auth-warning", { endsAtOperand: true });
  const { stdin, env, signal } = process;
  const { operands } = options;
  if (operands.length === 0 && !/^[^"']+$/.test(stdin)) {
    throw new NotModelled("the prompt of redis-cli (give the command as arguments, as in redis-cli ping)");
  }
  if (options.has("a") && !options.has("no-auth-warning")) {
    process.stderr(
      "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.\n",
    );
  }
  const { network, client } = access;
  const host = options.get("h") ?? "127.0.0.1";
  const port = Number(options.get("p") ?? 6379);
  const deadline = { timeoutMs: Infinity, signal };
  const ip = await lookUp(access, host, deadline);
  const result = typeof ip === "string"
    ? requireModelled(await network.wait(network.connect(client, { ip, port }), deadline))
    : ip;
  if ("failure" in result) {
    const problem = connectErrors[result.failure] ?? "Name or service not known";
    return fail(process, `Could not connect to Redis at ${host}:${port}: ${problem}`);
  }
  if (!(result.server instanceof RedisDatabase)) throw new NotModelled("a connection of redis-cli to a web server");
  const run = result.server.connect();
  const password = options.get("a") ?? env["REDISCLI_AUTH"];
  const refusal = password === undefined ? null : run(["auth", password]);
  if (refusal instanceof Error) process.stderr(`AUTH failed: ${refusal.message}\n`);
  // The runtime sets TERM for a process that has a terminal.
  const format = options.has("no-raw") || "TERM" in env && !options.has("raw") ? forTerminal : raw;
  const commands = operands.length > 0 ? [operands] : stdin.split("\n").map((line) => line.match(/\S+/g) ?? []);
  for (const words of commands) if (words.length > 0) process.stdout(`${format(run(words))}\n`);
  return 0;
}

function raw(reply: Reply): string {
  if (reply instanceof Error) return `${reply.message}\n`;
  if (reply === null || typeof reply !== "object") return `${reply ?? ""}`;
  return "status" in reply ? reply.status : reply.map(raw).join("\n");
}

function quoted(text: string): string {
  const escaped = (other: string) => Array.from(utf8(other), (byte) => `\\x${byte.toString(16)}`).join("");
  return JSON.stringify(text).replace(/[^ -~]+/g, escaped);
}

function forTerminal(reply: Reply): string {
  if (reply instanceof Error) return `(error) ${reply.message}`;
  if (reply === null) return "(nil)";
  if (typeof reply !== "object") return typeof reply === "string" ? quoted(reply) : `(integer) ${reply}`;
  if ("status" in reply) return reply.status;
  return reply.map((each, i) => `${i + 1}) ${forTerminal(each)}`).join("\n") || "(empty array)";
}
