import { z } from 'zod';
import { durationPattern } from '../lib/duration.ts';

const text = z.string().min(1);
const oneOrMore = z.union([text, z.array(text).min(1)], 'expected a text, or a list of texts');
const withUnit = 'expected a duration such as 3s';
const duration = z.string(withUnit).regex(durationPattern, withUnit);

/** A question to the application, and what is expected of its answers. */
export const probeFields = z.strictObject({
  http: oneOrMore
    .optional()
    .describe('A URL that must answer with a status of 2xx. `${NAME}` is an environment variable'),
  method: z
    .string()
    .toUpperCase()
    .pipe(z.enum(['GET', 'POST', 'PUT']))
    .optional()
    .describe('http: GET, POST or PUT, in upper or lower case; default GET'),
  run: oneOrMore.optional().describe('A command for `sh` that must exit with 0'),
  in: oneOrMore
    .optional()
    .describe('Services of the Compose file in which to ask; default: this machine'),
  every: duration.default('200ms').describe('The time between two attempts'),
  timeout: duration.default('3s').describe('An attempt that takes longer has failed, and is ended'),
  maxGap: duration.optional().describe('The longest time in which it may succeed nowhere'),
  backWithin: duration
    .default('30s')
    .describe('How soon it must succeed again, once the faults are reverted and etcd serves'),
  atMostOne: z
    .boolean()
    .default(false)
    .describe('It must never succeed at two of its services, URLs or commands at once'),
  readBack: text
    .optional()
    .describe(
      'A command or URL, like the probe itself, that must print every `DRILL_VALUE` with which the probe succeeded',
    ),
  shows: z
    .strictObject({
      key: text.describe('A key that the application watches, and that does not exist yet'),
      within: duration.describe('How soon the output of the probe must contain each new value'),
    })
    .optional()
    .describe('drill keeps writing new values to a key of etcd'),
});

/** What `--app` reads. */
export const applicationFile = z.strictObject({
  compose: text
    .optional()
    .describe('A Compose file that drill starts on the network of the cluster'),
  allowVolumes: z
    .array(text, 'expected a list of volume names')
    .optional()
    .describe(
      'External volumes of the Compose file that the services may use, by their names in Docker',
    ),
  readyWithin: duration
    .optional()
    .describe(
      'How long its services may take to become healthy, and its probes to succeed; default 2m with `compose`, else 10s',
    ),
  settle: duration
    .default('0s')
    .describe('How long to go on probing after the drill, if the application reacts late'),
  probes: z
    .record(
      z.string().regex(/^[A-Za-z][\w-]*$/),
      probeFields,
      'expected probes by name; a name has letters, digits, `-` and `_`',
    )
    .describe('The probes by name; each has one of `http` and `run`'),
});

/** The content of an application file, which a scenario can also contain. */
export type ApplicationDefinition = z.input<typeof applicationFile>;
