import {type GroupStatus, groupPath} from "./api";
import {serverTime} from "./clock";
import {Failures} from "./failures";
import {Instances} from "./instances";
import {Jobs} from "./jobs";
import {Message, setTitle, Unavailable, useObserved} from "./observed";
import {Rejections} from "./rejections";
import {Runs} from "./runs";
import {StatusPanel} from "./status";
import {Timeline} from "./timeline";

/** The observer's view of one group. It offers no commands other than those for jobs. */
export function GroupView({group, maySteer}: {group: string; maySteer: boolean}) {
  const path = groupPath(group);
  const polled = useObserved<GroupStatus>(`${path}/status`, 2_000);
  const status = polled.fresh;
  if (polled.failure === "not_found")
    return (
      <Message title="Group not found">The database has no group with this name. It may have been retired.</Message>
    );
  if (!status) return <Unavailable polled={polled} />;

  const now = serverTime(polled);
  setTitle(status.title, group);
  return (
    <>
      <StatusPanel summary={status} status={status} canManage={false} now={now} />
      <Failures failures={status.work?.failures} />
      <Rejections deliveries={status.deliveries} />
      <Jobs path={!!status.jobs && `${path}/jobs`} canManage={maySteer} />
      <Runs path={`${path}/runs`} expected={!!(status.jobs || status.runs?.length)} />
      <Timeline path={`${path}/leadership/history`} now={now} latestOutage={status.outage} />
      <Instances members={status.instances} canManage={false} />
    </>
  );
}
