/** Parsers for values that users type or paste. Their errors show the valid form. */
export { parseByteCount } from "./byte_count.ts";
export { parseChoice } from "./choice.ts";
export { parseDurationMs } from "./duration.ts";
export { expandFilePath, type PathContext } from "./file_path.ts";
export {
  closestSpelling,
  kebabCase,
  parseImageReference,
  parseNameList,
  parseObjectName,
  toDnsLabel,
} from "./names.ts";
export { parseBoolean, parseFraction, parseIntegerBetween, parsePortNumber, parseWholeNumber } from "./numbers.ts";
export {
  cleanPastedYaml,
  normalizeToAscii,
  splitAtNoBreakSpaces,
  trimSpaceAndQuotes,
  withPlainDashes,
} from "./typed_text.ts";
export { ValueError } from "./value_error.ts";
