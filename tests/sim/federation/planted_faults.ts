/** Hubs that are wrong on purpose: the proof that the users' world checks. */
import { DeletionIntents } from "../../../federation/deletion_intent.ts";
import { Inventory } from "../../../federation/inventory.ts";
import { MemberObjects } from "../../../federation/member_objects.ts";
import { type PlantedFault, replace } from "../planted_fault.ts";

export const plantedFaults: readonly PlantedFault[] = [
  {
    name: "empties an orphaned namespace or CRD",
    symptom: /was deleted from/,
    seed: 2,
    plant: () => replace(DeletionIntents.prototype, "containerRemovals", async () => []),
  },
  {
    name: "deletes a namespace or a CRD without looking into it",
    symptom: /was deleted from/,
    seed: 1,
    plant: () => replace(Inventory.prototype, "dependentOf", async () => undefined),
  },
  {
    name: "deletes a dependency because no binding lists it",
    symptom: /ConfigMap shop\/settings was deleted from/,
    seed: 21,
    plant: () => replace(Inventory.prototype, "userOf", async () => undefined),
  },
  {
    name: "overwrites what others manage",
    symptom: /was written in/,
    seed: 3,
    plant: () => replace(MemberObjects.prototype, "conflictWith", async () => undefined),
  },
];
