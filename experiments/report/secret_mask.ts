/** Hides the values of Secrets in what the user's programs print, as CI systems do in their logs. */
import type { Secret } from "../../api/gen/types.ts";
import { decodeBase64, encodeBase64 } from "../../base/base64.ts";
import { concatBytes, fromUtf8 } from "../../base/bytes.ts";

/** Shorter values, such as `app`, `true` and `5432`, occur by chance in most texts. */
const lengthMin = 6;
/** The program `base64` wraps its output at this width. */
const base64LineLength = 76;

export class SecretMask {
  /** The number in the placeholder of each value, by the value in base64. */
  readonly #numbers = new Map<string, number>();
  /** The number of each text that shows a value, grouped by its first `lengthMin` characters. */
  readonly #forms = new Map<string, Map<string, number>>();
  #starts: RegExp | null = null;

  /** Remembers the values of a Secret, also when it later changes or is deleted. */
  add({ type, data }: Readonly<Secret>): void {
    // Helm's record is large and compressed, and the Secrets in it are objects of their own.
    if (type === "helm.sh/release.v1") return;
    for (const [key, encoded] of Object.entries(data ?? {})) {
      const bytes = decodeBase64(encoded ?? "");
      const isNamespace = type === "kubernetes.io/service-account-token" && key === "namespace";
      if (bytes === undefined || bytes.length < lengthMin || isNamespace || this.#numbers.has(encoded)) continue;
      const number = this.#numbers.size + 1;
      this.#numbers.set(encoded, number);
      for (const form of formsOf(bytes)) {
        this.#forms.getOrInsertComputed(form.slice(0, lengthMin), () => new Map()).getOrInsert(form, number);
      }
      this.#starts = null;
    }
  }

  /**
   * Replaces each value by a placeholder such as `***(3)`. Different values get different ones, so that two servers
   * whose names are in Secrets still count as two.
   * @param isCut whether the text may end in the middle of a value
   */
  mask(text: string, isCut = false): string {
    if (this.#forms.size === 0) return text;
    const starts = this.#starts ??= new RegExp([...this.#forms.keys()].map(RegExp.escape).join("|"), "g");
    let masked = "";
    let end = 0;
    for (let found; (found = starts.exec(text)) !== null; starts.lastIndex = found.index + 1) {
      const { index, 0: start } = found;
      for (const [form, number] of this.#forms.get(start) ?? []) {
        if (!text.startsWith(form, index) && !(isCut && form.startsWith(text.slice(index)))) continue;
        // Values that overlap share one placeholder.
        if (index >= end) masked += `${text.slice(end, index)}***(${number})`;
        end = Math.max(end, index + form.length);
      }
    }
    return masked + text.slice(end);
  }
}

/** Logs are masked line by line, so each line of a value counts as a value. */
function formsOf(bytes: Uint8Array): string[] {
  const text = fromUtf8(bytes).trim();
  const literal = [...text.split("\n").map((line) => line.trim()), JSON.stringify(text).slice(1, -1)];
  const base64 = [encodeBase64(bytes), ...embeddedBase64Of(bytes)];
  const wrapped = base64.slice(0, 2).flatMap((each) => each.match(new RegExp(`.{1,${base64LineLength}}`, "g")) ?? []);
  const urlSafe = base64.map((each) => each.replaceAll("+", "-").replaceAll("/", "_"));
  return [...literal, encodeURIComponent(text), ...base64, ...wrapped, ...urlSafe]
    .filter(({ length }) => length >= lengthMin);
}

/**
 * Returns the characters that the bytes alone decide within longer base64, such as that of `user:password`, for each of
 * the three positions in a group of bytes at which they can begin.
 */
function embeddedBase64Of(bytes: Uint8Array): string[] {
  return [0, 1, 2].map((offset) =>
    encodeBase64(concatBytes([new Uint8Array(offset), bytes]))
      .slice(Math.ceil(offset * 4 / 3), Math.floor((offset + bytes.length) * 4 / 3))
  );
}
