<?php echo 'uploaded' . 'script';
