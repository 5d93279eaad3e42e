/** An entry of a {@linkcode RequestTree}. Entries come by `priority`, highest first, and then by `order`. */
export interface Request {
  /** One amount for each resource, in the same order for all entries of a tree. */
  readonly amounts: readonly number[];
  readonly priority: number;
  readonly order: number;
}

/** Returns whether amounts fit at a priority. If so, it must also accept smaller amounts and higher priorities. */
export type Fits = (amounts: readonly number[], priority: number) => boolean;

interface TreeNode<T> {
  readonly request: T;
  isDeleted: boolean;
  /** The resource by which the children are divided. */
  axis: number;
  parent: TreeNode<T> | null;
  left: TreeNode<T> | null;
  right: TreeNode<T> | null;
  /** The number of nodes in this subtree, deleted ones included. */
  size: number;
  /** The first request of this subtree, or null if all are deleted. */
  first: T | null;
  /** The least amount of each resource among the subtree's requests. */
  readonly least: number[];
}

/** A subtree is rebuilt when one child has more than this share of its nodes. */
const maxChildShare = 0.75;
/** Smaller subtrees are not worth rebuilding. */
const minRebuiltSize = 8;

/**
 * Finds the first request that fits, without looking at most of the others. It is a k-d tree that
 * stays balanced by partial rebuilding. A search skips each subtree whose least amounts do not fit, or whose first request
 * comes too late, so its result does not depend on how the tree is divided.
 */
export class RequestTree<T extends Request> {
  readonly #nodes = new Map<T, TreeNode<T>>();
  #root: TreeNode<T> | null = null;

  get size(): number {
    return this.#nodes.size;
  }

  add(request: T): void {
    const added: TreeNode<T> = {
      request,
      isDeleted: false,
      axis: 0,
      parent: null,
      left: null,
      right: null,
      size: 1,
      first: request,
      least: [...request.amounts],
    };
    this.#nodes.set(request, added);
    if (this.#root === null) this.#root = added;
    else attach(this.#root, added);
    let unbalanced: TreeNode<T> | null = null;
    for (let child = added; child.parent !== null; child = child.parent) {
      const node = child.parent;
      include(node, added);
      if (node.size >= minRebuiltSize && child.size > maxChildShare * node.size) unbalanced = node;
    }
    if (unbalanced !== null) this.#rebuild(unbalanced);
  }

  delete(request: T): void {
    const deleted = this.#nodes.get(request);
    if (deleted === undefined) return;
    this.#nodes.delete(request);
    deleted.isDeleted = true;
    // Only the subtrees in which the request came first, or had a least amount, change.
    let node: TreeNode<T> | null = deleted;
    while (node !== null && (node.first === request || node.least.some((least, i) => least === request.amounts[i]))) {
      summarize(node);
      node = node.parent;
    }
    if (this.#root !== null && this.#root.size > 2 * this.#nodes.size) this.#rebuild(this.#root);
  }

  /** Returns the first request of all, or null if there is none. */
  first(): T | null {
    return this.#root?.first ?? null;
  }

  /** Returns the least amount of each resource among the requests. */
  least(): readonly number[] {
    return this.#root?.least ?? [];
  }

  /** Returns the first request that fits, or null. */
  firstFitting(fits: Fits): T | null {
    return search(this.#root, fits, null);
  }

  /** Replaces a subtree with a balanced one, and drops its deleted nodes. */
  #rebuild(old: TreeNode<T>): void {
    const { parent, axis, size } = old;
    const built = build(liveNodesOf(old, []), axis, parent);
    if (parent === null) this.#root = built;
    else if (parent.left === old) parent.left = built;
    else parent.right = built;
    for (let node = parent; node !== null; node = node.parent) node.size -= size - (built?.size ?? 0);
  }
}

/** Returns the first request of the subtree that fits and comes before `best`, or else `best`. */
function search<T extends Request>(node: TreeNode<T> | null, fits: Fits, best: T | null): T | null {
  if (node === null) return best;
  const { request, first, least, left, right } = node;
  // The first request has the subtree's highest priority.
  if (first === null || !isBefore(first, best) || !fits(least, first.priority)) return best;
  if (fits(first.amounts, first.priority)) return first;
  const isBetter = !node.isDeleted && isBefore(request, best) && fits(request.amounts, request.priority);
  return search(right, fits, search(left, fits, isBetter ? request : best));
}

/** Returns whether a request comes before another, or there is no other. */
export function isBefore(request: Request, other: Request | null): boolean {
  if (other === null) return true;
  return request.priority === other.priority ? request.order < other.order : request.priority > other.priority;
}

function amountOf({ request }: TreeNode<Request>, axis: number): number {
  return request.amounts[axis] ?? 0;
}

/** Makes `added` a leaf below `root`. */
function attach<T extends Request>(root: TreeNode<T>, added: TreeNode<T>): void {
  for (let node = root;;) {
    const difference = amountOf(added, node.axis) - amountOf(node, node.axis);
    // Equal amounts may go to either side, so they go to the smaller one.
    const isLeft = difference === 0 ? (node.left?.size ?? 0) <= (node.right?.size ?? 0) : difference < 0;
    const child = isLeft ? node.left : node.right;
    if (child !== null) {
      node = child;
      continue;
    }
    added.parent = node;
    added.axis = nextAxis(node.axis, added);
    if (isLeft) node.left = added;
    else node.right = added;
    return;
  }
}

function nextAxis(axis: number, { least }: TreeNode<Request>): number {
  return axis + 1 < least.length ? axis + 1 : 0;
}

/** Computes a node's `size`, `first` and `least` from its children's. */
function summarize<T extends Request>(node: TreeNode<T>): void {
  node.size = 1;
  node.first = node.isDeleted ? null : node.request;
  for (let i = 0; i < node.least.length; i++) node.least[i] = node.isDeleted ? Infinity : amountOf(node, i);
  include(node, node.left);
  include(node, node.right);
}

function include<T extends Request>(node: TreeNode<T>, child: TreeNode<T> | null): void {
  if (child === null) return;
  node.size += child.size;
  if (child.first !== null && isBefore(child.first, node.first)) node.first = child.first;
  const { least } = node;
  for (let i = 0; i < least.length; i++) least[i] = Math.min(least[i] ?? 0, child.least[i] ?? 0);
}

function liveNodesOf<T>(node: TreeNode<T> | null, found: TreeNode<T>[]): TreeNode<T>[] {
  if (node === null) return found;
  liveNodesOf(node.left, found);
  if (!node.isDeleted) found.push(node);
  return liveNodesOf(node.right, found);
}

/** Divides the nodes at the median of the next resource, from `firstAxis` on, in which they differ. */
function build<T extends Request>(
  nodes: TreeNode<T>[],
  firstAxis: number,
  parent: TreeNode<T> | null,
): TreeNode<T> | null {
  const [sample] = nodes;
  if (sample === undefined) return null;
  let axis = firstAxis;
  const areAllEqual = () => nodes.every((node) => amountOf(node, axis) === amountOf(sample, axis));
  for (let tries = 0; tries < sample.least.length && areAllEqual(); tries++) axis = nextAxis(axis, sample);
  nodes.sort((a, b) => amountOf(a, axis) - amountOf(b, axis));
  const middle = nodes.length >> 1;
  const root = nodes[middle] ?? sample;
  root.axis = axis;
  root.parent = parent;
  root.left = build(nodes.slice(0, middle), nextAxis(axis, root), root);
  root.right = build(nodes.slice(middle + 1), nextAxis(axis, root), root);
  summarize(root);
  return root;
}
