// The filter that selects signals. Its fields have the same names in the URL fragment and in the API.
export const FILTER_LABELS = {
  id: "ID",
  key: "Key",
  source: "Source",
  error: "Error contains",
  header: "Header",
  where: "Body value",
  receivedAfter: "Received after",
  receivedBefore: "Received before",
  completedAfter: "Completed after",
  completedBefore: "Completed before",
  status: "Status",
};
export const LIST_FIELDS = ["header", "where"] as const;
export const TIME_FIELDS = ["receivedAfter", "receivedBefore", "completedAfter", "completedBefore"] as const;

export type FilterField = keyof typeof FILTER_LABELS;
export type ListField = (typeof LIST_FIELDS)[number];
export type SignalFilter = {[Field in FilterField]?: Field extends ListField ? string[] : string};

export interface SignalRoute {
  filter: SignalFilter;
  /** The cursor of every page after the first, up to the current one. */
  cursors?: string[];
  /** The ID of the open signal. */
  signal?: string;
}

const FIELDS = Object.keys(FILTER_LABELS) as FilterField[];

/** Returns one entry for each condition that is set. */
export const conditions = (filter: SignalFilter) =>
  FIELDS.flatMap(field => [filter[field] ?? []].flat().map((value): [FilterField, string] => [field, value])).filter(
    ([, value]) => value,
  );

export const toQuery = (filter: SignalFilter) => String(new URLSearchParams(conditions(filter)));

export function parseRoute(parameters: URLSearchParams): Required<SignalRoute> {
  const read = (field: FilterField) =>
    LIST_FIELDS.includes(field as ListField) ? parameters.getAll(field).filter(Boolean) : parameters.get(field);
  return {
    filter: Object.fromEntries(FIELDS.filter(field => parameters.get(field)).map(field => [field, read(field)])),
    cursors: parameters.getAll("cursor"),
    signal: parameters.get("signal") ?? "",
  };
}

export const signalsUrl = ({filter, cursors = [], signal}: SignalRoute) =>
  `#${new URLSearchParams([
    ...conditions(filter),
    ...cursors.map(cursor => ["cursor", cursor]),
    ...(signal ? [["signal", signal]] : []),
  ])}`;
