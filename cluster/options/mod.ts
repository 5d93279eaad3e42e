/** The options of a new cluster, and the parsers of their values. */
export { clusterOptions, type OptionValues, storedOptions } from "./options.ts";
export {
  addOnNames,
  choiceOf,
  countUpTo,
  cpus,
  cpusText,
  duration,
  hostNames,
  image,
  memory,
  memoryText,
  mount,
  names,
  nodePath,
  objectName,
  parseFraction,
  path,
  port,
  readValue,
  textType,
  valueTypes,
  wholeNumber,
} from "./value_types.ts";
export { listenAddressOf, loopback, portMappings, protocolOf } from "./port_mappings.ts";
