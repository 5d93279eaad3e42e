/** The options of a new cluster, and the parsers of their values. */
export { clusterOptions, type OptionValues, storedOptions } from "./options.ts";
export {
  addOnNames,
  choiceOf,
  countUpTo,
  duration,
  image,
  names,
  objectName,
  parseFraction,
  path,
  port,
  readValue,
  textType,
  valueTypes,
  wholeNumber,
} from "./value_types.ts";
