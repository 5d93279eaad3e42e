import type { Directive } from "./corefile.ts";
import { type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import { parseName } from "./names.ts";
import { type LogRule, responseClasses } from "./settings.ts";

export const logOptions: Keywords<Mutable<LogRule>> = {
  class: {
    maxArgs: Infinity,
    read(rule, { args, line }, reading) {
      for (const word of args) {
        const found = responseClasses.find((each) => each === word);
        if (found === undefined) reading.ignore(line, word, `the classes are ${responseClasses.join(", ")}`);
        else rule.classes = [...rule.classes, found];
      }
    },
  },
};

/** Parses `log [NAMES...] [FORMAT] { class CLASSES... }`. It refuses nothing, because earlier releases did not. */
export function parseLogDirective(given: Directive, reading: Reading): LogRule {
  const zones = given.args.flatMap((word) => {
    const zone = word.includes("{") ? null : parseName(word);
    if (zone === null) reading.ignore(given.line, word, "the format of the log is fixed");
    return zone === null ? [] : [zone];
  });
  const block = given.block.filter(({ name, line }) => {
    if (!Object.hasOwn(logOptions, name)) reading.ignore(line, name, "log has only the option class");
    return Object.hasOwn(logOptions, name);
  });
  return readKeywords(
    { ...given, block },
    logOptions,
    { zones: zones.length > 0 ? zones : [[]], classes: [] },
    reading,
  );
}
