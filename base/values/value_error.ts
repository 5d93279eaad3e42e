/** Thrown for an invalid value. Its message is written for the user and shows the valid form. */
export class ValueError extends RangeError {
  override readonly name = "ValueError";
}
