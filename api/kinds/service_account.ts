import type { ServiceAccount } from "../gen/types.ts";
import { items } from "../json_value.ts";
import { serviceAccounts } from "../resources.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { deprecatedAnnotationWarnings } from "../warnings/common.ts";
import { defineKind } from "./kind.ts";

export const serviceAccount = defineKind<ServiceAccount>(serviceAccounts, {
  warnings: (next) =>
    deprecatedAnnotationWarnings(next, {
      "kubernetes.io/enforce-mountable-secrets":
        "deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets",
    }),
  rules: { check: () => [], prepareForCreate: keepSecretNames, prepareForUpdate: keepSecretNames },
  printer: { columns: columns("Name", "Age"), cells: (it, now) => [nameOf(it), age(it, now)] },
  printerOf: (features) =>
    features.has("serviceAccountTableLacksSecrets") ? undefined : {
      columns: columns("Name", "Secrets", "Age"),
      cells: (it, now) => [nameOf(it), items(it["secrets"]).length, age(it, now)],
    },
  returnsDeleted: true,
});

/** Reduces each reference to a Secret to its name, which is all that is stored. */
function keepSecretNames(account: ServiceAccount): void {
  if (account.secrets !== undefined) {
    account.secrets = account.secrets.map(({ name }) => name === undefined ? {} : { name });
  }
}
