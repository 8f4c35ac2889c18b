/** Messages of protobuf by the numbers of their fields, which are those of etcd's rpc.proto and kv.proto. */

import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

type Value = bigint | number | Uint8Array;

export function encode(fields: Readonly<Record<number, Value | readonly Value[]>>): Uint8Array {
  const writer = new BinaryWriter();
  for (const [number, values] of Object.entries(fields)) {
    for (const value of [values].flat()) {
      if (typeof value === 'object') writer.tag(Number(number), WireType.LengthDelimited).bytes(value);
      else writer.tag(Number(number), WireType.Varint).int64(value);
    }
  }
  return writer.finish();
}

function each<T>(message: Uint8Array, field: number, read: (reader: BinaryReader) => T): T[] {
  const found: T[] = [];
  for (const reader = new BinaryReader(message); reader.pos < reader.len; ) {
    const [number, type] = reader.tag();
    if (number === field) found.push(read(reader));
    else reader.skip(type);
  }
  return found;
}

export function repeatedField(message: Uint8Array, field: number): readonly Uint8Array[] {
  return each(message, field, (reader) => reader.bytes());
}

export function bytesField(message: Uint8Array, field: number): Uint8Array {
  return repeatedField(message, field)[0] ?? new Uint8Array();
}

export function integerField(message: Uint8Array, field: number): bigint {
  return BigInt(each(message, field, (reader) => reader.int64())[0] ?? 0);
}
