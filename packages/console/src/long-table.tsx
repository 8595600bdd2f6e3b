import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Rows } from "./protocol.ts";

/** As in the style sheet: on a narrow screen a row has two lines, or three in a tall table. Pixels. */
function rowHeight(isTall: boolean): number {
  if (!matchMedia("(max-width: 900px)").matches) return 34;
  return isTall ? 82 : 58;
}
/** Rows that are rendered above and below the visible ones. Count. */
const MARGIN = 20;
/** Rows are requested in steps of this size, so that scrolling causes few requests. */
const STEP = 50;

export interface LongTableProps<Row> {
  readonly list: Rows<Row>;
  /** Requests the rows that start at this index. */
  readonly onFrom: (from: number) => void;
  readonly head: ComponentChildren;
  readonly columns: number;
  readonly isTall?: boolean;
  readonly keyOf: (row: Row) => string;
  readonly children: (row: Row) => ComponentChildren;
}

/** A virtualized table: only the rows near the viewport are requested and rendered. */
export function LongTable<Row>(props: LongTableProps<Row>) {
  const { list, onFrom, head, columns, isTall = false, keyOf, children } = props;
  const { total, from, rows } = list;
  const body = useRef<HTMLTableSectionElement>(null);
  const [first, setFirst] = useState(0);
  const [count, setCount] = useState(60);
  const [height, setHeight] = useState(() => rowHeight(isTall));
  useEffect(() => {
    const onScroll = () => {
      const top = -(body.current?.getBoundingClientRect().top ?? 0);
      const now = rowHeight(isTall);
      setHeight(now);
      setFirst(Math.max(0, Math.floor(top / now) - MARGIN));
      setCount(Math.ceil(innerHeight / now) + 2 * MARGIN);
    };
    onScroll();
    addEventListener("scroll", onScroll, { passive: true });
    addEventListener("resize", onScroll);
    return () => {
      removeEventListener("scroll", onScroll);
      removeEventListener("resize", onScroll);
    };
  }, []);
  const start = Math.min(first, Math.max(0, total - count));
  const end = Math.min(total, start + count);
  const wanted = Math.max(0, Math.floor(start / STEP) * STEP);
  useEffect(() => onFrom(wanted), [wanted, onFrom]);
  const shown: ComponentChildren[] = [];
  for (let at = start; at < end; at += 1) {
    const row = rows[at - from];
    shown.push(
      row === undefined ? (
        <tr key={`at ${at}`} aria-rowindex={at + 2}>
          <td colSpan={columns} class="muted">
            …
          </td>
        </tr>
      ) : (
        <tr key={keyOf(row)} aria-rowindex={at + 2}>
          {children(row)}
        </tr>
      ),
    );
  }
  return (
    <div class={`table long ${isTall ? "tall" : ""}`}>
      <table aria-rowcount={total + 1}>
        <thead>{head}</thead>
        <tbody ref={body}>
          <Gap height={start * height} />
          {shown}
          <Gap height={(total - end) * height} />
        </tbody>
      </table>
    </div>
  );
}

function Gap({ height }: { readonly height: number }) {
  return height === 0 ? null : <tr class="gap" style={{ height: `${height}px` }} />;
}
