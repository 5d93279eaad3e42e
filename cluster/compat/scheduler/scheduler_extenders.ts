import { ValueError } from "../../../base/values/mod.ts";
import type { ExtenderSettings } from "../../../scheduler/mod.ts";
import { duration } from "../../options/mod.ts";
import {
  between,
  boolean,
  converted,
  list,
  object,
  parsed,
  type Shape,
  text,
} from "../../../base/validation/shapes.ts";

/** Reads the `extenders` of a KubeSchedulerConfiguration. */

const url = parsed((given) => {
  if (!/^https?:$/.test(URL.parse(given)?.protocol ?? "")) {
    throw new ValueError("Not a URL that begins with http:// or https://.");
  }
  return given;
});

const pem = converted(text, (given) => {
  try {
    return atob(given);
  } catch {
    throw new ValueError("must be base64");
  }
});

const unsupportedTlsField: Shape<never> = (tree, reading) =>
  void reading.refused("of tlsConfig there are caData, certData and keyData")(tree);

const enableHTTPS: Shape<never> = (tree, reading) =>
  void reading.noted("the scheme of urlPrefix decides, and the extender's certificate is always verified")(tree);

const tlsConfig = converted(
  object({}, {
    caData: pem,
    certData: pem,
    keyData: pem,
    caFile: unsupportedTlsField,
    certFile: unsupportedTlsField,
    keyFile: unsupportedTlsField,
    insecure: unsupportedTlsField,
    serverName: unsupportedTlsField,
  }),
  ({ caData: ca, certData: cert, keyData: key }) => ({ ...ca && { ca }, ...cert && key && { cert, key } }),
);

const extender = object({ urlPrefix: url }, {
  filterVerb: text,
  prioritizeVerb: text,
  preemptVerb: text,
  bindVerb: text,
  weight: between(0, 1_000_000),
  httpTimeout: parsed(duration),
  nodeCacheCapable: boolean,
  ignorable: boolean,
  managedResources: list(object({ name: text }, { ignoredByScheduler: boolean })),
  enableHTTPS,
  tlsConfig,
});

export const readExtenders: Shape<ExtenderSettings[]> = converted(list(extender), (all) => {
  if (all.some(({ prioritizeVerb, weight }) => prioritizeVerb && !weight)) {
    throw new ValueError("a prioritizeVerb needs a positive weight");
  }
  if (all.filter(({ bindVerb }) => bindVerb).length > 1) throw new ValueError("only one extender can bind");
  return all;
});
