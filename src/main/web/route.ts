// The page keeps its state in the URL fragment, so that links and the Back button work under any path prefix.
import {useLayoutEffect, useState} from "preact/hooks";

interface Route {
  /** Empty for the list of all groups. */
  group: string;
  filter: string;
  /** The group whose view the user has just left. */
  previousGroup?: string;
}

export const groupUrl = (group: string) => `#${new URLSearchParams({group})}`;
export const listUrl = (filter = "") => (filter ? `#${new URLSearchParams({filter})}` : "#");

function readRoute(): Route {
  const parameters = new URLSearchParams(location.hash.slice(1));
  return {group: parameters.get("group") ?? "", filter: parameters.get("filter") ?? ""};
}

export function useRoute() {
  const [route, setRoute] = useState(readRoute);
  useLayoutEffect(
    () => addEventListener("hashchange", () => setRoute(({group}) => ({...readRoute(), previousGroup: group}))),
    [],
  );
  const setFilter = (filter: string) => {
    setRoute({group: "", filter});
    history.replaceState(null, "", listUrl(filter));
  };
  return {...route, setFilter};
}

/** Returns the parameters in the URL fragment, and renders again when they change. */
export function useFragment() {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  return new URLSearchParams(hash.slice(1));
}

/** Adds a history entry. Unlike an assignment to `location.hash`, an empty fragment does not scroll to the top. */
export function navigate(fragment: string) {
  if (fragment === (location.hash || "#")) return;
  history.pushState(null, "", fragment);
  dispatchEvent(new Event("hashchange"));
}
