declare const brand: unique symbol;

/** A nominal subtype of `T`, such as `Brand<number, "Term">`. Only a validating constructor should create one. */
export type Brand<T, Name extends string> = T & { readonly [brand]: Name };
