/** A field as its proto declares it. Absent flags are false. */
export interface FieldSchema {
  /** As in the proto, such as `range_end`. */
  readonly name: string;
  readonly number: number;
  readonly kind: "message" | "enum" | "bytes" | "string" | "bool" | "uint32" | "int64" | "uint64";
  /** For a message or enum field: the name of its schema. */
  readonly type?: string;
  readonly repeated?: boolean;
  /** The oneof that contains the field. Such a field is encoded even if it has its default value. */
  readonly oneof?: string;
  readonly comment?: string;
}

export interface MessageSchema {
  /** Such as `etcdserverpb.RangeRequest`. */
  readonly fullName: string;
  readonly comment?: string;
  readonly fields: readonly FieldSchema[];
}

export interface EnumSchema {
  readonly fullName: string;
  readonly values: Readonly<Record<string, number>>;
}

/** The alternative field name in protobuf's JSON mapping: `rangeEnd` for `range_end`. */
export function lowerCamel(name: string): string {
  return name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}
