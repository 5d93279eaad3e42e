import { containerTest, onOwnNetwork } from "../launch/testing.ts";

containerTest(
  "pods reach each other, Services and the world outside; nothing for a pod that has gone leaves the machine",
  async () => {
    await onOwnNetwork(new URL("test_machine.ts", import.meta.url).pathname);
  },
  {},
  ["ip", "nsenter"],
);
