import type { ContainerHandle, ContainerShell } from "../../../images/types.ts";
import { needsInstalledVersion } from "../../types.ts";

/** Returns the prompt of redis-cli. Each line has a connection of its own, so a password would not last. */
export function redisPrompt(container: ContainerHandle): ContainerShell {
  let hasQuit = false;
  return {
    prompt: "127.0.0.1:6379>",
    get hasExited() {
      return hasQuit || !container.isRunning;
    },
    async run(text, streams) {
      for (const stdin of text.split("\n").map((line) => line.trim()).filter(Boolean)) {
        hasQuit ||= /^(exit|quit)$/i.test(stdin);
        if (hasQuit || !container.isRunning) break;
        if (/^auth\b/i.test(stdin)) throw needsInstalledVersion("AUTH at the prompt (use redis-cli -a)");
        await container.exec(["redis-cli"], { ...streams, stdin }, { hasTty: true });
      }
      return container.isRunning ? 0 : 137;
    },
    close() {},
  };
}
