/** The values of `--subject`, which `chaos run` and `bench` share. */
import { parseChoice } from "../../../base/values/mod.ts";

export type SubjectChoice = "sauropod" | "kubernetes";

/** @throws ValueError */
export function parseSubject(text: string): SubjectChoice {
  return parseChoice(["sauropod", "kubernetes"] as const, text);
}
