// The page of `incumbent observe`: a list of all groups, and a view of each.
import {render} from "preact";
import {useLayoutEffect, useRef} from "preact/hooks";
import {type Access, getToken, usePolled} from "./api";
import {useTicks} from "./clock";
import {ConfirmDialog} from "./controls";
import {GroupOverview} from "./group-list";
import {GroupView} from "./group-view";
import {Unavailable} from "./observed";
import {listUrl, useRoute} from "./route";
import {SignInButton, SignInRequired} from "./sign-in";

function Breadcrumb({group}: {group: string}) {
  const nav = useRef<HTMLElement>(null);
  // The link that opened this view is gone, so keyboard navigation needs a new starting point.
  useLayoutEffect(() => nav.current?.focus(), [group]);
  return (
    <nav ref={nav} tabIndex={-1} aria-label="Breadcrumb">
      <a href={listUrl()}>All groups</a> <span class="dim">/</span> <strong>{group}</strong>
    </nav>
  );
}

function Page() {
  useTicks();
  const {group, filter, setFilter, previousGroup} = useRoute();
  const polledAccess = usePolled<Access>("access", 5_000);
  const access = polledAccess.value;

  function content() {
    if (!access) return <Unavailable polled={polledAccess} />;
    if (!access.maySee) return <SignInRequired subject="the groups" />;
    if (group) return <GroupView key={group} group={group} maySteer={access.maySteer} />;
    return <GroupOverview filter={filter} onFilter={setFilter} focusedGroup={previousGroup} />;
  }

  return (
    <>
      <header class="row spread">
        {group ? (
          <Breadcrumb group={group} />
        ) : (
          <p>
            <strong>All groups</strong> <span class="dim wide">Incumbent observer</span>
          </p>
        )}
        {access?.maySee && getToken() && <SignInButton access={access} />}
      </header>
      <main>{content()}</main>
    </>
  );
}

// The list scrolls to the group that the user came back from, whose position may have changed.
history.scrollRestoration = "manual";
render(
  <>
    <Page />
    <ConfirmDialog />
  </>,
  document.body,
);
