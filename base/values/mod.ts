/** Parsers for values that users type or paste. Their errors show the valid form. */
export { byteCount } from "./byte_count.ts";
export { duration } from "./duration.ts";
export { filePath, type PathContext } from "./file_path.ts";
export { imageReference, kebabCase, nameList, nearest, objectName, toDnsLabel } from "./names.ts";
export { numberBetween, parseBoolean, parseFraction, portNumber, wholeNumber } from "./numbers.ts";
export { cleanPastedYaml, normalizeToAscii, splitAtNoBreakSpaces, unwrapped, withPlainDashes } from "./typed_text.ts";
export { ValueError } from "./value_error.ts";
