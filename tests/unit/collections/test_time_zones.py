"""The time zones that a database server loads."""

from ansible_collections.cluster.core.plugins.module_utils.time_zones import remove_unused_zones


def zone(name: str) -> str:
    return (
        "INSERT INTO time_zone (Use_leap_seconds) VALUES ('N');\nSET @time_zone_id= LAST_INSERT_ID();\n"
        f"INSERT INTO time_zone_name (Name, Time_zone_id) VALUES ('{name}', @time_zone_id);\n"
        "INSERT INTO time_zone_transition VALUES\n (1)\n;\nINSERT INTO time_zone_transition_type VALUES\n (1)\n;\n"
    )


def test_duplicate_zones_and_leap_second_zones_are_left_out() -> None:
    begin, end = "START TRANSACTION;\n", "COMMIT;\n"
    all_zones = begin + zone("Asia/Tokyo") + zone("posix/Asia/Tokyo") + zone("UTC") + zone("right/UTC") + end
    assert remove_unused_zones(all_zones) == begin + zone("Asia/Tokyo") + zone("UTC") + end
