/** From the most to the least serious. A case counts under the first that it has. */
export const categories = [
  "panic",
  "accepted",
  "refused",
  "code",
  "causes",
  "message",
  "object",
  "warnings",
  "reviews",
  "zeros",
  "managedFields",
  "table",
] as const;

export type Category = typeof categories[number];
