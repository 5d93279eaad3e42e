import { type FieldError, invalid } from "../field_errors.ts";
import type { Lease } from "../gen/types.ts";
import { getPath, text } from "../json_value.ts";
import { leases } from "../resources.ts";
import { metadataRules } from "../rules/generic.ts";
import { nameRules, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain, anyFinalizer: true } as const;

export const lease = defineKind<Lease>(leases, {
  rules: {
    ...metadataRules(metaRule),
    validate: (object) => [...validateMeta(object.metadata, metaRule), ...validateLease(object)],
    validateUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateLease(next),
    ],
  },
  printer: {
    columns: columns("Name", "Holder", "Age"),
    cells: (it, now) => [nameOf(it), text(getPath(it, "spec", "holderIdentity")), age(it, now)],
  },
  createsOnUpdate: true,
  updatesUnconditionally: false,
});

function validateLease(lease: Lease): FieldError[] {
  const errors: FieldError[] = [];
  const { leaseDurationSeconds: duration, leaseTransitions: transitions } = lease.spec ?? {};
  if (duration !== undefined && duration <= 0) {
    errors.push(invalid("spec.leaseDurationSeconds", duration, "must be greater than 0"));
  }
  if (transitions !== undefined && transitions < 0) {
    errors.push(invalid("spec.leaseTransitions", transitions, "must be greater than or equal to 0"));
  }
  return errors;
}
