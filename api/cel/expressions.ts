import type { Engine } from "./functions/types.ts";
import { loadRegexEngine } from "./patterns.ts";
import { loadParser, type Node, type Parser } from "./parse.ts";
import { defaultFeatures, type Features } from "../versions/mod.ts";

export interface ExpressionEngine extends Engine {
  readonly parse: Parser;
  /** These decide which functions a new expression may use. Stored expressions can use all. */
  readonly features: Features;
}

/** Caches parsed expressions for each owner object. An updated object has a new identity, and so a new cache. */
export class ExpressionCache {
  #loading: Promise<ExpressionEngine> | null = null;
  readonly #enginesByOwner = new WeakMap<object, ExpressionEngine>();
  readonly features: Features;

  constructor(features: Features = defaultFeatures) {
    this.features = features;
  }

  async of(owner: object): Promise<ExpressionEngine> {
    const cachedEngine = this.#enginesByOwner.get(owner);
    if (cachedEngine !== undefined) return cachedEngine;
    const engine = withParseCache(await this.engine());
    this.#enginesByOwner.set(owner, engine);
    return engine;
  }

  /** Returns the shared engine without a parse cache, for callers that keep their own. */
  engine(): Promise<ExpressionEngine> {
    return this.#loading ??= load(this.features);
  }
}

async function load(features: Features): Promise<ExpressionEngine> {
  return { parse: await loadParser(), patterns: await loadRegexEngine(), features };
}

/** Adds a parse cache to an engine. The cache is bounded by the number of expressions in the owner object. */
function withParseCache({ parse, patterns, features }: ExpressionEngine): ExpressionEngine {
  const nodes = new Map<string, Node>();
  return {
    patterns,
    features,
    parse(text) {
      let node = nodes.get(text);
      if (node === undefined) nodes.set(text, node = parse(text));
      return node;
    },
  };
}
