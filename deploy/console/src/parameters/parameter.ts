import type { Parameter as Listed } from "../api/types";

export interface Parameter extends Listed {
  Value: string;
  DataType: "integer" | "string";
  AllowedValues: string;
  DefaultValue: string;
  /** Whether the group sets it, even to its default. */
  Modified: boolean;
  HasEffect: boolean;
}
