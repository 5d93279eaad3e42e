import { contractCases } from "../contract.ts";
import { createDenoPlatform } from "./mod.ts";
import { createTestAuthority } from "./test_certificates.ts";

const tls = await (await createTestAuthority("ca")).issue("server", { names: ["127.0.0.1"] });

for (const { name, run } of contractCases) {
  const disks = name.startsWith("Disk") ? [false, true] : [false];
  for (const isDiskDirect of disks) {
    Deno.test(`deno${isDiskDirect ? ", direct disk" : ""}: ${name}`, async () => {
      const directory = await Deno.makeTempDir({ prefix: "platform-" });
      const options = { component: "test", logLevel: "error", logSink: () => {}, isDiskDirect } as const;
      const a = createDenoPlatform(options);
      const b = createDenoPlatform(options);
      await Deno.mkdir(`${directory}/own`);
      const unixAddress = `unix:${directory}/socket`;
      try {
        await run({ a, b, directory: `${directory}/own`, unixAddress, tcpAddress: "tcp:127.0.0.1:0", tls });
      } finally {
        await Deno.remove(directory, { recursive: true });
      }
    });
  }
}
