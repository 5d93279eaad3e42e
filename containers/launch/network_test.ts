import { containerTest, onOwnNetwork } from "./testing.ts";

containerTest(
  "Launcher configures a sandbox's network as specified, and reports kernel errors",
  async () => {
    await onOwnNetwork(new URL("test_network.ts", import.meta.url).pathname);
  },
);
