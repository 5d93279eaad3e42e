import { containerTest, onOwnNetwork } from "../launch/testing.ts";

containerTest(
  "pods reach each other, Services and outside; traffic for a deleted pod stays on the host",
  async () => {
    await onOwnNetwork(new URL("test_machine.ts", import.meta.url).pathname);
  },
  {},
  ["ip", "nsenter"],
);
