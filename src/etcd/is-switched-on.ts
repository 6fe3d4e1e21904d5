/** Whether the value of a boolean flag, variable or YAML 1.1 setting of etcd turns it on. */
export const isSwitchedOn = (value = ''): boolean => !/^(?:|0|f|false|n|no|off|null)$/i.test(value);
