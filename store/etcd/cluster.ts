import type { GrpcMethod } from "../../platform/grpc/mod.ts";
import type { ClusterMember } from "../types.ts";
import { etcdError } from "./errors.ts";
import { etcdIdOf } from "./ids.ts";
import type { MessageInput } from "./messages.ts";
import { type GatewayContext, unaryMethod } from "./service.ts";

/** Implements etcdserverpb.Cluster. `clientUrl` returns the URL of a member's gateway, or null if it has none. */
export function clusterService(
  { store, headers }: GatewayContext,
  clientUrl: (member: ClusterMember) => string | null,
): [path: string, method: GrpcMethod][] {
  const path = (name: string) => `/etcdserverpb.Cluster/${name}`;
  const { membership } = store;

  function memberMessage(member: ClusterMember): MessageInput<"Member"> {
    const url = clientUrl(member);
    // Until it has started, a member has neither a name nor a client URL.
    const started = url !== null || member.clientAddress !== "";
    return {
      ID: etcdIdOf(member.id),
      name: started ? member.id : "",
      peerURLs: [peerUrl(member.peerAddress)],
      clientURLs: url === null ? [] : [url],
      isLearner: member.isLearner,
    };
  }

  /**
   * Changes one member, and returns the response's fields. They come from the list before the change, because a read
   * after it could fail, and the client would take the change for refused. A second voter even takes the quorum away.
   * @param change returns the member as it is afterwards, or null if it was removed
   */
  async function changeMember(id: bigint, change: (member: ClusterMember) => Promise<ClusterMember | null>) {
    const before = await membership.list();
    const member = before.find((each) => etcdIdOf(each.id) === id);
    if (member === undefined) throw etcdError("memberNotFound");
    const changed = await change(member);
    return listed(before.flatMap((each) => each === member ? changed ?? [] : each));
  }

  function listed(members: readonly ClusterMember[]) {
    return { header: headers.at(), members: members.map(memberMessage) };
  }

  return [
    [
      path("MemberList"),
      unaryMethod("MemberListRequest", "MemberListResponse", async ({ linearizable }) => {
        return listed(await membership.list({ serializable: !linearizable }));
      }),
    ],
    [
      path("MemberAdd"),
      unaryMethod("MemberAddRequest", "MemberAddResponse", async ({ peerURLs, isLearner }) => {
        const request = { peerAddress: peerAddress(peerURLs), isLearner };
        const before = await membership.list();
        const member = await membership.add(request);
        return { ...listed([...before, member]), member: memberMessage(member) };
      }),
    ],
    [
      path("MemberRemove"),
      unaryMethod("MemberRemoveRequest", "MemberRemoveResponse", ({ ID }) =>
        changeMember(ID, async ({ id }) => {
          await membership.remove(id);
          return null;
        })),
    ],
    [
      path("MemberUpdate"),
      unaryMethod(
        "MemberUpdateRequest",
        "MemberUpdateResponse",
        ({ ID, peerURLs }) =>
          changeMember(ID, async (member) => {
            const addresses = { peerAddress: peerAddress(peerURLs) };
            await membership.update(member.id, addresses);
            return { ...member, ...addresses };
          }),
      ),
    ],
    [
      path("MemberPromote"),
      unaryMethod("MemberPromoteRequest", "MemberPromoteResponse", ({ ID }) =>
        changeMember(ID, async (member) => {
          await membership.promote(member.id);
          return { ...member, isLearner: false };
        })),
    ],
  ];
}

/** `unix:run/x.sock` -> `unix://run/x.sock`; `tcp:host:port` -> `https://host:port`. */
function peerUrl(address: string): string {
  if (address.startsWith("unix:")) return `unix://${address.slice("unix:".length)}`;
  return address.startsWith("tcp:") ? `https://${address.slice("tcp:".length)}` : address;
}

function peerAddress(urls: readonly string[]): string {
  const match = /^(https?|unixs?):\/\/(.+)$/.exec(urls[0] ?? "");
  if (match === null || urls.length !== 1) throw etcdError("badUrls");
  const [, scheme = "", rest = ""] = match;
  if (scheme.startsWith("unix")) return `unix:${rest}`;
  if (!/^[^/]+:[0-9]{1,5}$/.test(rest)) throw etcdError("badUrls");
  return `tcp:${rest}`;
}
