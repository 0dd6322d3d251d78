import type { ReactNode } from "react";

interface Props<T> {
  rows: T[];
  /** Cell renderers by column heading. */
  columns: Record<string, (row: T) => ReactNode>;
  /** Keeps an open dialog with its row while the list changes. */
  rowKey?: (row: T) => string;
  actions?: (row: T) => ReactNode;
  empty?: ReactNode;
}

export function Table<T>({ rows, columns, rowKey, actions, empty }: Props<T>) {
  if (rows.length === 0) return empty;
  return (
    <div className="table" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {Object.keys(columns).map((heading) => (
              <th key={heading}>{heading}</th>
            ))}
            {actions && (
              <th>
                <span className="offscreen">Actions</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={rowKey?.(row) ?? index}>
              {Object.entries(columns).map(([heading, cell]) => (
                <td key={heading} data-heading={heading}>
                  {cell(row)}
                </td>
              ))}
              {actions && (
                <td>
                  <div className="row-actions">{actions(row)}</div>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Captioned({ caption, children }: { caption?: string; children: ReactNode }) {
  return (
    <>
      <div className="subject">{children}</div>
      {caption && <small>{caption}</small>}
    </>
  );
}
