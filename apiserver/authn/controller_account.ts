import { controllerAccounts } from "../../api/controller_accounts.ts";
import { serviceAccountUser, type User } from "./user.ts";

export const controllerManagerName = "system:kube-controller-manager";

const accountUsers: ReadonlyMap<string, User> = new Map(
  controllerAccounts.map((name) => [name, serviceAccountUser("kube-system", name, "", { id: "" })]),
);

/**
 * Lets the controller manager appear as one of its controllers' accounts. That gives it no new power, because it may
 * already request their tokens. Any other user or account is ignored.
 */
export function withControllerAccount(user: User, account = ""): User {
  const appearsAs = user.name === controllerManagerName ? accountUsers.get(account) : undefined;
  return appearsAs === undefined ? user : { ...user, appearsAs };
}
