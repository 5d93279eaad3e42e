import { getPath, items, text } from "../json_value.ts";
import { certificateSigningRequests } from "../resources.ts";
import { checkRequestSpec, signingRequestRules } from "../rules/certificates.ts";
import { pathSegmentNameProblems, schemaRules } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { humanDuration } from "../table/duration.ts";
import { defineKind } from "./kind.ts";

export const certificateSigningRequest = defineKind(certificateSigningRequests, {
  example: {
    spec: { request: exampleRequest(), signerName: "example.com/signer", usages: ["client auth"] },
  },
  rules: signingRequestRules(
    schemaRules(certificateSigningRequests, { name: pathSegmentNameProblems, check: checkRequestSpec }),
  ),
  unowned: "spec",
  fields: (it) => ({ "spec.signerName": text(getPath(it, "spec", "signerName")) }),
  printer: {
    columns: columns("Name", "Age", "SignerName", "Requestor", "RequestedDuration", "Condition"),
    cells: (it, now) => {
      const seconds = getPath(it, "spec", "expirationSeconds");
      const types = items(getPath(it, "status", "conditions")).map((condition) => text(getPath(condition, "type")));
      const verdict = types.includes("Denied") ? "Denied" : types.includes("Approved") ? "Approved" : "Pending";
      const failed = types.includes("Failed") ? ["Failed"] : [];
      const issued = text(getPath(it, "status", "certificate")) === "" ? [] : ["Issued"];
      return [
        nameOf(it),
        age(it, now),
        text(getPath(it, "spec", "signerName")) || "<none>",
        text(getPath(it, "spec", "username")),
        typeof seconds === "number" ? humanDuration(seconds * 1000) : "<none>",
        [verdict, ...failed, ...issued].join(","),
      ];
    },
  },
});

/** Returns a base64-encoded PEM PKCS#10 request for `CN=e2e`, signed by a throwaway key. */
function exampleRequest(): string {
  return "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IQUNBUUF3RGpFTU1Bb0dBMVVFQXd3RFpUSmxNRmt3RXdZ" +
    "SEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRApRZ0FFNkgrUC8rdmtUTEloSnh6S1hCVTliMk5SU3V5S2lIN1JTekJrRjZVK1JxcFJ2" +
    "N1pXYlQzRTJUd2k5d0xNCnF4TmsvalFYY3NyNStBUEZwRkNlVmRLdXU2QUFNQW9HQ0NxR1NNNDlCQU1DQTBrQU1FWUNJUUNxejBG" +
    "emVrQmEKNEQ2Q0p1WFpNSHpOVTRWbzBEL1NnL0ZnL2ovYXNiM0pBUUloQUlURFZ6YktFY2NTM2ptdU5mYTRmWVpGMEllTApMNzBH" +
    "M1lpNEUzdlVMK0hvCi0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=";
}
