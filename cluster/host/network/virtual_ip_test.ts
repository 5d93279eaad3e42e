import assert from "node:assert/strict";
import { whyNotHoldable } from "./virtual_ip.ts";

Deno.test("the API's virtual IP is accepted only if it is a host address in the subnet of one of the machine's Ethernet links", () => {
  const link = (name: string, address: string, mac: string) =>
    ({ family: "IPv4", name, address, mac, cidr: `${address}/24`, netmask: "255.255.255.0", scopeid: null }) as const;
  const links = [link("eth0", "192.0.2.5", "02:00:00:00:00:01"), link("wg0", "198.51.100.5", "00:00:00:00:00:00")];
  const why = (address: string, listen = "192.0.2.5") => whyNotHoldable(address, listen, links) ?? "usable";
  assert.equal(why("192.0.2.10"), "usable");
  for (const address of ["192.0.3.10", "192.0.2.0", "192.0.2.255"]) assert.match(why(address), /not a host address/);
  for (const address of ["", "api.example.org", "192.0.2.10/24", "::1"]) assert.match(why(address), /not an IPv4/);
  assert.match(why("192.0.2.5"), /own address/);
  assert.match(why("198.51.100.10", "198.51.100.5"), /wg0 is not an Ethernet link/);
  assert.match(why("192.0.2.10", "192.0.2.6"), /does not have the address/);
});
