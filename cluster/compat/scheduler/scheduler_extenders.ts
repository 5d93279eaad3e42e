import { parseBoolean, ValueError } from "../../../base/values/mod.ts";
import type { ExtenderSettings } from "../../../scheduler/mod.ts";
import { duration } from "../../options/mod.ts";
import {
  ignoredField,
  list,
  mapReader,
  objectReader,
  rangeReader,
  type Reader,
  scalarReader,
  text,
} from "../config/mod.ts";

/** Reads the `extenders` of a KubeSchedulerConfiguration. */

const url = scalarReader((given) => {
  if (!/^https?:$/.test(URL.parse(given)?.protocol ?? "")) {
    throw new ValueError("Not a URL that begins with http:// or https://.");
  }
  return given;
});

const pem = mapReader(text, (given) => {
  try {
    return atob(given);
  } catch {
    throw new ValueError("must be base64");
  }
});

const unsupportedTlsField: Reader<never> = (tree, reading) =>
  void reading.refused("of tlsConfig there are caData, certData and keyData")(tree);

const tlsConfig = mapReader(
  objectReader({}, {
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

const extender = objectReader({ urlPrefix: url }, {
  filterVerb: text,
  prioritizeVerb: text,
  preemptVerb: text,
  bindVerb: text,
  weight: rangeReader(0, 1_000_000),
  httpTimeout: scalarReader(duration),
  nodeCacheCapable: scalarReader(parseBoolean),
  ignorable: scalarReader(parseBoolean),
  managedResources: list(objectReader({ name: text }, { ignoredByScheduler: scalarReader(parseBoolean) })),
  enableHTTPS: ignoredField,
  tlsConfig,
});

export const readExtenders: Reader<ExtenderSettings[]> = mapReader(list(extender), (all) => {
  if (all.some(({ prioritizeVerb, weight }) => prioritizeVerb && !weight)) {
    throw new ValueError("a prioritizeVerb needs a positive weight");
  }
  if (all.filter(({ bindVerb }) => bindVerb).length > 1) throw new ValueError("only one extender can bind");
  return all;
});
