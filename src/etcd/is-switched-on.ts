/** Whether the value of a boolean flag or variable of etcd turns it on. */
export const isSwitchedOn = (value = ''): boolean => !/^(?:|0|f|false|null)$/i.test(value);
