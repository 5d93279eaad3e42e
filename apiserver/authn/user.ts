import type { PeerIdentity } from "../../platform/mod.ts";

export interface User {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  /** Further attributes from the credential, by key. */
  readonly extra?: Readonly<Record<string, readonly string[]>>;
  /** The pod that a service account token is bound to. */
  readonly pod?: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** The account of the controller that makes this request of the controller manager. */
  readonly appearsAs?: User;
}

/** Returns the user that policies, webhooks and the audit log see. Authorization and flow control use `user` itself. */
export function apparentUser(user: User): User {
  return user.appearsAs ?? user;
}

export const anonymousName = "system:anonymous";
export const unauthenticatedGroup = "system:unauthenticated";
export const authenticatedGroup = "system:authenticated";

export const anonymous: User = { name: anonymousName, uid: "", groups: [unauthenticatedGroup] };

/** Adds `system:authenticated`, unless the user's name or groups already say whether it is authenticated. */
export function withAuthenticatedGroup(name: string, groups: readonly string[]): readonly string[] {
  const isDeclared = name === anonymousName || groups.includes(authenticatedGroup) ||
    groups.includes(unauthenticatedGroup);
  return isDeclared ? groups : [...groups, authenticatedGroup];
}

/** Returns the extra attribute that identifies a token by its `jti` claim, if it has one. */
export function tokenIdExtra(id: string): Record<string, string[]> {
  return id === "" ? {} : { [`${extraPrefix}credential-id`]: [`JTI=${id}`] };
}

/** The server makes its own requests as this user. */
export const loopbackUser: User = { name: "system:apiserver", uid: "", groups: ["system:masters"] };

/** Maps a client certificate to a user: CN is the name, and each O is a group. */
export function userOfCertificate(peer: PeerIdentity): User | null {
  if (peer.commonName === "") return null;
  const user = { name: peer.commonName, uid: "", groups: [...peer.organizations, authenticatedGroup] };
  if (peer.fingerprint === undefined) return user;
  return { ...user, extra: { [`${extraPrefix}credential-id`]: [`X509SHA256=${peer.fingerprint}`] } };
}

export interface TokenBinding {
  readonly pod?: { readonly name: string; readonly uid: string };
  readonly node?: { readonly name: string; readonly uid: string };
  readonly id: string;
}

export function serviceAccountGroups(namespace: string): string[] {
  return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, authenticatedGroup];
}

export function serviceAccountUser(namespace: string, name: string, uid: string, binding: TokenBinding): User {
  const { pod, node, id } = binding;
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    uid,
    groups: serviceAccountGroups(namespace),
    extra: {
      ...tokenIdExtra(id),
      ...(node === undefined
        ? {}
        : { [`${extraPrefix}node-name`]: [node.name], [`${extraPrefix}node-uid`]: [node.uid] }),
      ...(pod === undefined ? {} : { [`${extraPrefix}pod-name`]: [pod.name], [`${extraPrefix}pod-uid`]: [pod.uid] }),
    },
    ...(pod === undefined ? {} : { pod: { namespace, ...pod } }),
  };
}

const extraPrefix = "authentication.kubernetes.io/";

/** Returns the node that a ServiceAccount's token names, by its own binding or by its pod's, or null. */
export function nodeOfServiceAccount({ name, extra }: User): string | null {
  const nodes = extra?.[`${extraPrefix}node-name`] ?? [];
  return name.startsWith("system:serviceaccount:") && nodes.length === 1 ? nodes[0] ?? null : null;
}

const nodePrefix = "system:node:";

export function nodeOfUser(user: User): string | null {
  if (!user.name.startsWith(nodePrefix) || !user.groups.includes("system:nodes")) return null;
  const node = user.name.slice(nodePrefix.length);
  return node === "" ? null : node;
}

/** Converts a user to an authentication.k8s.io/v1 UserInfo, omitting empty fields. */
export function userInfo({ name, uid, groups, extra = {} }: User) {
  return {
    ...(name === "" ? {} : { username: name }),
    ...(uid === "" ? {} : { uid }),
    ...(groups.length > 0 ? { groups } : {}),
    ...(Object.keys(extra).length > 0 ? { extra } : {}),
  };
}
