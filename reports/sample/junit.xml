<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="drill" tests="30" failures="0" errors="0" skipped="2" time="18.966">
  <testsuite name="partition" tests="30" failures="0" errors="0" skipped="2" time="18.966" timestamp="2027-01-10T12:01:23">
    <properties>
      <property name="run" value="partition-20270110-120123-2232"/>
      <property name="command" value="./drill run partition --members 3 --etcd go:3.7.5 --seed 169834678"/>
      <property name="seed" value="169834678"/>
      <property name="drill" value="1.0.0"/>
      <property name="etcd" value="3.7.5 (go:3.7.5)"/>
    </properties>
    <testcase name="A new leader is elected in time, and only when needed" classname="partition.elects">
      <system-out>New leader in 1.06 s (limit 4.2 s): m1, term 3</system-out>
    </testcase>
    <testcase name="Isolated members accept no write and serve no linearizable read" classname="partition.isolated-refuses">
      <system-out>m2 acknowledged no write while isolated: 18 tried, 7 reads unanswered</system-out>
    </testcase>
    <testcase name="Isolated members still answer serializable reads" classname="partition.serializable-answers">
      <system-out>21 serializable reads answered by m2 while isolated, none failed</system-out>
    </testcase>
    <testcase name="Writes resume in time" classname="partition.recovers-within">
      <system-out>Writes resumed after 1.04 s (limit 10 s)</system-out>
    </testcase>
    <testcase name="No acknowledged write is lost" classname="partition.durable">
      <system-out>No acknowledged write lost: 3,576 checked</system-out>
    </testcase>
    <testcase name="All members hold the same data at the end" classname="partition.converges">
      <system-out>All members agree at revision 3598</system-out>
    </testcase>
    <testcase name="No term has two leaders" classname="partition.one-leader-per-term">
      <system-out>One leader per term: 2 elections in 2 terms</system-out>
    </testcase>
    <testcase name="The fault took effect for long enough and under enough load" classname="partition.exercised">
      <system-out>Fault active for 10.7 s, 2,327 writes acknowledged meanwhile</system-out>
    </testcase>
    <testcase name="Every fault stayed active until it was reverted" classname="partition.in-place">
      <system-out>1 fault active throughout</system-out>
    </testcase>
    <testcase name="Users can do what their roles grant, and nothing else" classname="partition.access">
      <skipped message="The load had no users to test"/>
    </testcase>
    <testcase name="Reads and writes are linearizable" classname="partition.kv.linearizable">
      <system-out>5,628 operations checked</system-out>
    </testcase>
    <testcase name="Responses carry correct revisions, versions and counts" classname="partition.kv.revision-integrity">
      <system-out>6,017 operations checked</system-out>
    </testcase>
    <testcase name="Serializable and historical reads match their revision" classname="partition.kv.serializable-snapshot">
      <system-out>355 reads checked</system-out>
    </testcase>
    <testcase name="Serializable reads from one member never go back in time" classname="partition.kv.serializable-monotonic">
      <system-out>354 reads checked</system-out>
    </testcase>
    <testcase name="Watch events arrive in revision order" classname="partition.watch.ordered">
      <system-out>22,982 watch events checked</system-out>
    </testcase>
    <testcase name="No watch event arrives twice" classname="partition.watch.unique">
      <system-out>23,025 watch events checked</system-out>
    </testcase>
    <testcase name="Watch events of one revision arrive together" classname="partition.watch.atomic">
      <system-out>2,608 revisions with several events checked</system-out>
    </testcase>
    <testcase name="No watch event is missing" classname="partition.watch.reliable">
      <system-out>23,025 watch events checked</system-out>
    </testcase>
    <testcase name="Watches begin at the revision they asked for" classname="partition.watch.resumable">
      <system-out>20 resumed watches checked</system-out>
    </testcase>
    <testcase name="Progress notifications come after all events they cover" classname="partition.watch.bookmarkable">
      <system-out>90 progress notifications checked</system-out>
    </testcase>
    <testcase name="Watches get only the keys and event types they asked for" classname="partition.watch.filter">
      <system-out>5,315 events of other keys checked</system-out>
    </testcase>
    <testcase name="Previous values in watch events are correct" classname="partition.watch.prevkv">
      <system-out>4,151 previous values checked</system-out>
    </testcase>
    <testcase name="Watch events mark exactly the new keys as created" classname="partition.watch.is-create">
      <system-out>21,807 puts checked</system-out>
    </testcase>
    <testcase name="Reads are as recent as earlier watch events (advisory)" classname="partition.watch.ahead-of-read">
      <system-out>5,615 operations checked</system-out>
    </testcase>
    <testcase name="No lease expires early" classname="partition.lease.no-early-expiry">
      <system-out>46 attached keys checked</system-out>
    </testcase>
    <testcase name="Revoking a lease ends it and deletes all its keys" classname="partition.lease.revoke-complete">
      <system-out>16 revoked leases checked</system-out>
    </testcase>
    <testcase name="Keys are attached only to live leases" classname="partition.lease.attach-valid">
      <system-out>46 attached keys checked</system-out>
    </testcase>
    <testcase name="Leases expire after their last renewal (advisory)" classname="partition.lease.eventual-expiry">
      <system-out>2 expired leases checked</system-out>
    </testcase>
    <testcase name="Leases are reported with the right remaining time and keys" classname="partition.lease.time-to-live">
      <system-out>8 answers checked</system-out>
    </testcase>
    <testcase name="Compacted revisions are never served again" classname="partition.compaction.monotone">
      <skipped message="No compacted revision was read after its compaction"/>
    </testcase>
  </testsuite>
</testsuites>
