import type { ComponentChildren } from "preact";

interface TableProps {
  readonly caption: string;
  /** Column headings. A `#` prefix marks a numeric column. */
  readonly columns: readonly string[];
  /** Limit the table's height and let it scroll. Default: false. */
  readonly isLong?: boolean;
  readonly children: ComponentChildren;
}

/**
 * A responsive table. On a phone, each row becomes a block and the headings are hidden, so each cell must be
 * self-explanatory or have a `data-name` label.
 */
export function Table({ caption, columns, isLong = false, children }: TableProps) {
  const scrolls = isLong ? { role: "region" as const, tabIndex: 0, "aria-label": caption } : {};
  return (
    <div class={`table-box${isLong ? " long" : ""}`} {...scrolls}>
      <table>
        <caption>{caption}</caption>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} scope="col" class={column.startsWith("#") ? "figure" : undefined}>
                {column.replace(/^#/, "")}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

interface NumberCellProps {
  /** The label that replaces the column heading on a phone. */
  readonly name: string;
  readonly isWarning?: boolean;
  readonly children: ComponentChildren;
}

export function NumberCell({ name, isWarning = false, children }: NumberCellProps) {
  return (
    <td class={isWarning ? "figure warn" : "figure"} data-name={name}>
      {children}
    </td>
  );
}
